using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using NexaLoak.Orchestrator.Api.Access;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>One method of an HTTP route, taken from a voter's route table so that no new route escapes the tests.</summary>
internal sealed record ApiRoute(string Method, string Pattern, Admission? Admission, bool CanWrite)
{
    /// <summary>The path as OpenAPI writes it.</summary>
    public string Path => Pattern.Replace(":int", "", StringComparison.Ordinal).TrimEnd('/');

    public static async Task<ApiRoute[]> ListAsync()
    {
        using var files = new FleetFiles(Alone.Of);
        await using WebApplication app = files.BuildNode();
        return
        [
            .. from endpoint in ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
               let pattern = endpoint.RoutePattern.RawText!
               where endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is null
               where !pattern.Contains("{unimplemented", StringComparison.Ordinal)
               let methods = endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["POST"]
               from method in methods
               select new ApiRoute(method, pattern, endpoint.Metadata.GetMetadata<Admission>(), methods is not ["GET"]),
        ];
    }

    public override string ToString() => $"{Method} {Path}";
}
