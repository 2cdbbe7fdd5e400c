# The harness, for campaigns on many machines. Each Linux archive includes this file as its Dockerfile, with FILES set to its own folder:
#     docker build -t rafttorture/harness raft-torture-linux-x64
ARG BASE_IMAGE=mcr.microsoft.com/dotnet/aspnet:11.0
FROM ${BASE_IMAGE}
ARG FILES=harness
WORKDIR /results
COPY ${FILES}/ /app/
ENTRYPOINT ["/app/raft-torture"]
