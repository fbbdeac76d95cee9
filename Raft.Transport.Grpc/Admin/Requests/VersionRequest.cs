namespace Raft.Transport.Grpc.Admin.Requests;

/// <summary>The activation of a state machine version.</summary>
internal sealed record VersionRequest(int Version)
{
    private const string Example = """{"version":2}""";

    /// <exception cref="AdminException">The body is not such a request.</exception>
    public static int ReadVersion(ReadOnlySpan<byte> body) =>
        AdminJson.Read(body, AdminJson.Default.VersionRequest, Example).Version is >= 1 and <= ushort.MaxValue and var version
            ? version
            : throw AdminJson.Invalid($"The version must be from 1 to {ushort.MaxValue}", Example);
}
