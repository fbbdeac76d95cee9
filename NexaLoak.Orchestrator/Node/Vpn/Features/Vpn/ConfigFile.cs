using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Reads and writes the file of an engine's config. The fleet's users in it are never in memory together.</summary>
internal static class ConfigFile
{
    private const int BufferChars = 16 << 10;

    /// <summary>The config without the fleet's users.</summary>
    public static string Read(string file) => string.Join('\n', File.ReadLines(file).Where(line => !UserLists.IsUser(line)));

    public static void Write(Stream content, JsonObject root, IEnumerable<KeyValuePair<string, ServedUser>> served)
    {
        using var text = new StreamWriter(content, bufferSize: BufferChars, leaveOpen: true);
        UserLists.Write(text, root, served);
    }

    /// <summary>Takes the config's secrets out of a message, including the users' passwords.</summary>
    public static string HideSecrets(string message, string file) =>
        File.ReadLines(file)
            .Where(UserLists.IsUser)
            .Aggregate(PrivateValues.Hide(message, Read(file)), (text, user) => PrivateValues.Hide(text, user.TrimEnd(',')));
}
