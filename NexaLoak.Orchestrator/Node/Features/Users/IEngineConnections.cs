using System.Net;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>The connections of the fleet's users to a running engine.</summary>
internal interface IEngineConnections
{
    /// <summary>The open connections that match, each with the label of its user.</summary>
    /// <param name="matches">Decides by the user's label and the client's address.</param>
    IReadOnlyList<KeyValuePair<IPEndPoint, string>> Find(Func<string, IPAddress, bool> matches);

    /// <summary>Ends the connections of these clients, and returns how many were open.</summary>
    int Disconnect(IEnumerable<IPEndPoint> clients);
}
