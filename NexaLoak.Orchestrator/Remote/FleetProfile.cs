using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>What the operator's machine knows of a fleet, in one file per fleet. It contains no secret.</summary>
/// <param name="Domain">The domain that the fleet was created with.</param>
/// <param name="Servers">The servers that the operator can log in to.</param>
/// <param name="FleetDirectory">The local directory with the fleet's CA; <c>null</c> if this machine has none.</param>
internal sealed record FleetProfile(string Domain, IReadOnlyList<FleetServer> Servers, string? FleetDirectory)
{
    private const string FleetVariable = "NEXALOAK_FLEET";

    /// <summary><c>$XDG_CONFIG_HOME/nexaloak</c>, by default <c>~/.config/nexaloak</c>.</summary>
    public static string ConfigDirectory =>
        Path.Combine(
            Environment.GetEnvironmentVariable("XDG_CONFIG_HOME") is { } home && Path.IsPathRooted(home)
                ? home
                : Path.Combine(HomeDirectory, ".config"),
            "nexaloak"
        );

    /// <summary>Where this profile is saved.</summary>
    public string FilePath => PathOf(Domain);

    /// <summary>Where this machine keeps backups of the fleet: with its CA, if that directory is available.</summary>
    public string BackupDirectory => Directory.Exists(FleetDirectory) ? FleetDirectory : SeparateBackupDirectory;

    /// <summary>Where it keeps them otherwise.</summary>
    public string SeparateBackupDirectory => Path.Combine(ConfigDirectory, "backups", Domain);

    /// <summary>The fleet's main name when it was last reached; <c>null</c> if the file does not track it.</summary>
    public string? CurrentDomain { get; init; }

    /// <summary>The operator's home directory.</summary>
    public static string HomeDirectory =>
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);

    private static string ProfileDirectory => Path.Combine(ConfigDirectory, "profiles");

    /// <summary>The names of all saved profiles.</summary>
    public static string[] ListNames()
    {
        string[] files = Directory.Exists(ProfileDirectory) ? Directory.GetFiles(ProfileDirectory, "*.json") : [];
        return [.. files.Select(file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal)];
    }

    /// <summary>The profile that <c>NEXALOAK_FLEET</c> names, or else the only one; <c>null</c> if there is none.</summary>
    /// <exception cref="OperatorException">The choice is ambiguous, or the file is invalid.</exception>
    public static FleetProfile? Load()
    {
        string[] domains = ListNames();
        string known = string.Join(", ", domains.DefaultIfEmpty("none"));
        if (Environment.GetEnvironmentVariable(FleetVariable) is { Length: > 0 } chosen)
        {
            return domains.Contains(chosen)
                ? Load(chosen)
                : throw new OperatorException(
                    $"{FleetVariable} is '{chosen}', but {ProfileDirectory} has no such profile. Unset it, or name a profile: {known}."
                );
        }

        return domains switch
        {
            [] => null,
            [var only] => Load(only),
            _ => throw new OperatorException($"This machine administers several fleets. Set {FleetVariable} to one of: {known}."),
        };
    }

    /// <summary>The profile of a domain; <c>null</c> if there is none.</summary>
    /// <exception cref="OperatorException">The file is invalid.</exception>
    public static FleetProfile? Load(string domain)
    {
        string file = PathOf(domain);
        if (!File.Exists(file))
        {
            return null;
        }

        try
        {
            JsonNode? root = JsonNode.Parse(TextFile.Decode(File.ReadAllBytes(file)));
            JsonArray servers = root?["servers"] as JsonArray ?? throw new JsonException("It has no list 'servers'.");
            return new FleetProfile(domain, [.. servers.Select(ReadServer)], (string?)root!["fleetDirectory"])
            {
                CurrentDomain = (string?)root["domain"],
            };
        }
        catch (Exception error)
            when (error
                    is JsonException
                        or InvalidOperationException
                        or ArgumentException
                        or InvalidDataException
                        or OperatorException
                        or IOException
                        or UnauthorizedAccessException
            )
        {
            throw new OperatorException(
                $"Cannot read the fleet profile {file}: {error.Message} Correct the file or its permissions. It names your servers and "
                    + "the directory of your keys, so keep it as a .old file if you let 'nexaloak up' write a new one.",
                error
            );
        }
    }

    /// <summary>The same profile without a compromised server, and without those that are in it only on that server's word.</summary>
    public FleetProfile Without(string? name) =>
        name is null ? this : this with { Servers = [.. Servers.Where(server => server.Name != name && server.LearnedFrom != name)] };

    /// <summary>Replaces the saved profile of this domain. Paths are saved as absolute paths.</summary>
    /// <exception cref="OperatorException">The file cannot be written.</exception>
    public void Save()
    {
        var root = new JsonObject { ["servers"] = new JsonArray([.. Servers.Select(WriteServer)]) };
        if (CurrentDomain is not null)
        {
            root["domain"] = CurrentDomain;
        }

        if (FleetDirectory is not null)
        {
            root["fleetDirectory"] = Path.GetFullPath(FleetDirectory);
        }

        try
        {
            PrivateFile.CreateFolder(ProfileDirectory);
            PrivateFile.Replace(FilePath, root.ToJsonString(ReadableJson.Options) + "\n");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"Cannot save the fleet profile {FilePath}: {error.Message} Make it writable, or set XDG_CONFIG_HOME to another directory.",
                error
            );
        }
    }

    private static string PathOf(string domain) => Path.Combine(ProfileDirectory, $"{domain}.json");

    private static FleetServer ReadServer(JsonNode? server) =>
        (string?)server?["name"] is { } name && (string?)server!["ssh"] is { } target
            ? new FleetServer(
                name,
                SshTarget.Parse(target) with
                {
                    IdentityFile = (string?)server["identity"],
                    HostKeys = server["hostKeys"]?.AsArray() is [_, ..] keys ? string.Join('\n', keys.Select(key => (string?)key)) : null,
                    ConfigHost = (string?)server["sshConfigHost"] is { } alias ? SshTarget.Parse(alias).Host : null,
                },
                (string?)server["dataDirectory"] ?? PackageLayout.DataDirectory
            )
            {
                AddressWithoutSsh = (string?)server["addressWithoutSsh"],
                LearnedFrom = (string?)server["learnedFrom"],
            }
            : throw new JsonException("Each server needs 'name' and 'ssh'.");

    private static JsonNode WriteServer(FleetServer server)
    {
        var json = new JsonObject { ["name"] = server.Name, ["ssh"] = server.Target.ToString() };
        if (server.Target.IdentityFile is { } key)
        {
            json["identity"] = Path.GetFullPath(key);
        }

        if (server.Target.HostKeys is { } keys)
        {
            json["hostKeys"] = new JsonArray([.. keys.Split('\n').Select(line => (JsonNode)line)]);
        }

        if (server.Target.ConfigHost is { } alias)
        {
            json["sshConfigHost"] = alias;
        }

        if (server.AddressWithoutSsh is { } address)
        {
            json["addressWithoutSsh"] = address;
        }

        if (server.LearnedFrom is { } source)
        {
            json["learnedFrom"] = source;
        }

        if (server.DataDirectory != PackageLayout.DataDirectory)
        {
            json["dataDirectory"] = server.DataDirectory;
        }

        return json;
    }
}
