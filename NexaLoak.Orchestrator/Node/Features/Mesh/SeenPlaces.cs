using System.Net;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Where the other servers' packets come from, as WireGuard has seen it. Only root may ask for that, so the script that changes the network writes it down.</summary>
/// <param name="file">Where.</param>
internal sealed class SeenPlaces(string file)
{
    /// <summary>The places as <c>address:port</c>, by public key; none while the file is not there.</summary>
    public Dictionary<string, string> Read()
    {
        try
        {
            return File.ReadLines(file).Select(line => line.Split('\t'))
                .Where(fields => fields.Length == 2 && IPEndPoint.TryParse(fields[1], out _)).ToDictionary(fields => fields[0], fields => IPEndPoint.Parse(fields[1]).ToString());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
