using Grpc.Core;

namespace NexaLoak.Orchestrator;

/// <summary>Describes failed gRPC calls for operators.</summary>
internal static class RpcErrors
{
    /// <summary>Why a call failed. gRPC's own text is empty for a timeout, and otherwise names a host that is not the peer.</summary>
    public static string Describe(RpcException error) =>
        error.Status switch
        {
            { StatusCode: StatusCode.DeadlineExceeded, Detail: "" } => "The request timed out.",
            { DebugException: { } cause } => $"{cause.GetBaseException().Message.TrimEnd('.')}.",
            { Detail.Length: > 0 } => error.Status.Detail,
            _ => $"{error.StatusCode}.",
        };
}
