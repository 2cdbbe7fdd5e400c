# The base image of the helper container. Build it if the engine runs on another OS or processor than the harness; otherwise the
# harness builds its own. The harness looks for this tag:
#     docker build -f docker/helper.Dockerfile -t rafttorture/tools:people docker
ARG DEBIAN_IMAGE=debian:12-slim
ARG DOTNET_IMAGE=mcr.microsoft.com/dotnet/aspnet:11.0
FROM ${DOTNET_IMAGE} AS dotnet

FROM ${DEBIAN_IMAGE}
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      nftables iptables iproute2 mount util-linux e2fsprogs strace procps libstdc++6 libssl3 ca-certificates \
 && rm -rf /var/lib/apt/lists/*
COPY --from=dotnet /usr/share/dotnet /usr/share/dotnet
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/share/dotnet \
    DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
