using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A version of the program.</summary>
/// <param name="Version">Its version, which is also the content of its file.</param>
/// <param name="Defect">What it does to a server.</param>
/// <param name="Victim">The only server on which it has the defect; null for all.</param>
internal sealed record Package(string Version, PackageDefect Defect, Server? Victim)
{
    public byte[] Content => Encoding.UTF8.GetBytes(Version);

    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Content));
}
