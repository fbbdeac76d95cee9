# Build from the repository's root. Name the .NET 11 SDK and ASP.NET Core runtime images of your registry:
#   docker build -f docs/samples/KeyValue/Dockerfile --build-arg SDK_IMAGE=... --build-arg RUNTIME_IMAGE=... -t kv:1 .
ARG SDK_IMAGE
ARG RUNTIME_IMAGE

FROM ${SDK_IMAGE} AS build
WORKDIR /source
COPY . .
RUN dotnet publish docs/samples/KeyValue -c Release -o /app

FROM ${RUNTIME_IMAGE}
WORKDIR /app
COPY --from=build /app .
USER 1654
EXPOSE 7000 8080
# Exec form, so that SIGTERM reaches the node and it can transfer its leadership.
ENTRYPOINT ["dotnet", "KeyValue.dll"]
