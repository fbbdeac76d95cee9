namespace NexaLoak.Tests.Orchestrator.Secrets;

/// <summary>Self-signed certificates with their keys, in PEM.</summary>
internal static class TestCertificates
{
    public const string Domain = "vpn.example.com";

    /// <summary>What no client accepts, each with a part of the refusal.</summary>
    public static IEnumerable<(string Pem, string Refusal)> Bad =>
        [
            (Create(Domain, lastDay: -1), "expired at"),
            (Create(Domain, firstDay: 1), "is not valid before"),
            (Create("other.example.org"), "is for another name"),
            (Create($"*.{Domain}"), "is for another name"),
            (Split(Create(Domain))[0], "private key"),
            (Split(Create(Domain))[0] + "\n" + Split(Create(Domain))[1], "private key"),
        ];

    /// <summary>A certificate that is valid between two days, counted from now.</summary>
    public static string Create(string name, int firstDay = -2, int lastDay = 2) => SelfSigned.Pem("test", name, firstDay, lastDay);

    private static string[] Split(string pem) => pem.Split("\n\n");
}
