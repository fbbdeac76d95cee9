namespace NexaLoak.Orchestrator.Compatibility.P2prc;

/// <summary>What people type who come from P2PRC, and what it is here.</summary>
internal static class OtherWords
{
    // An address has to follow this one. Without it the command would be a valid one here, and take the server out of the domain.
    private const string WithAddress = "-s --connect-reverse-proxy";

    private static readonly Dictionary<string, string[]> Words = new(StringComparer.Ordinal)
    {
        ["-s --reverse-proxy"] = ["relay", "serve"],
        [WithAddress] = ["relay", "connect"],
        ["--view-rps"] = ["relay", "servers"],
        ["--view-reverse-proxy-servers"] = ["relay", "servers"],
        ["--view-rpm"] = ["relay", "mappings"],
        ["--view-reverse-proxy-mapping"] = ["relay", "mappings"],
    };

    /// <summary>The command line in the words of this program; any other one as it is.</summary>
    public static string[] Translate(string[] args)
    {
        int length = args is ["-s", ..] ? 2 : 1;
        string typed = string.Join(' ', args.Take(length));
        string[] rest = [.. args.Skip(length)];
        return !Words.TryGetValue(typed, out string[]? own) ? args
            : typed == WithAddress && (rest.Length == 0 || rest[0].StartsWith('-')) ? [.. own, "", .. rest]
            : [.. own, .. rest];
    }
}
