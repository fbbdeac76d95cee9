namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>What the mesh has to know of this server.</summary>
/// <param name="DataDirectory">The data folder, where the server's key is kept.</param>
/// <param name="OpenPorts">TCP ports that all members may reach.</param>
/// <param name="VoterPorts">TCP ports that only those may reach that vote.</param>
/// <param name="HasIpv6">Whether it has an IPv6 address.</param>
/// <param name="Settings">What its configuration says.</param>
internal sealed record MeshSite(string DataDirectory, IReadOnlyList<int> OpenPorts, IReadOnlyList<int> VoterPorts, bool HasIpv6, OwnMeshSettings Settings);
