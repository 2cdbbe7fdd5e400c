# The harness, for campaigns on many machines. Each archive for Linux has this file as its Dockerfile, with its own folder as FILES:
#     docker build -t rafttorture/harness raft-torture-linux-x64
ARG BASE_IMAGE=mcr.microsoft.com/dotnet/aspnet:10.0
FROM ${BASE_IMAGE}
ARG FILES=harness
WORKDIR /results
COPY ${FILES}/ /app/
ENTRYPOINT ["/app/raft-torture"]
