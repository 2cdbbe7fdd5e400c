# The image of the reference node. Publish the node first, because this image has no SDK:
#     dotnet publish src/RaftTorture.Node -c Release -o docker/app
#     docker build -t rafttorture/node docker
# There is no RUN step, because a base image built without a registry has no shell (docs/worlds/containers.md).
ARG BASE_IMAGE=mcr.microsoft.com/dotnet/aspnet:11.0
FROM ${BASE_IMAGE}
WORKDIR /data
COPY app/ /app/
ENTRYPOINT ["dotnet", "/app/RaftTorture.Node.dll"]
