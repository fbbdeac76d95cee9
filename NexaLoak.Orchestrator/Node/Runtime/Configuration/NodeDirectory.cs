using System.Text;
using System.Text.Json;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Copies the directory that <c>init</c> or <c>snapshot restore</c> wrote for a node to where the node will run.</summary>
internal static class NodeDirectory
{
    /// <summary>Copies the node's files and its data, if it has any, and points <c>dataDirectory</c> to the new place.</summary>
    /// <param name="configurationFile">The node's configuration, already validated. Everything beside it is copied too.</param>
    /// <param name="sourceData">The data directory that the configuration names.</param>
    /// <param name="target">The new directory of the configuration.</param>
    /// <param name="targetData">The new data directory.</param>
    /// <exception cref="OperatorException">The directory is not one node's alone, or a file can't be copied.</exception>
    public static void Copy(string configurationFile, string sourceData, string target, string targetData)
    {
        string source = Path.GetDirectoryName(configurationFile)!;
        sourceData = Path.TrimEndingDirectorySeparator(sourceData);
        try
        {
            // As in a home directory: the service user must not get the operator's SSH keys, nor the key of the CA.
            if (Directory.GetDirectories(source, ".*").Concat(Directory.GetFiles(source, "ca.key")).FirstOrDefault() is { } foreign)
            {
                throw new OperatorException($"{foreign} must not be installed. Put the node's files into a directory of their own.");
            }

            CopyTree(source, target, [configurationFile, sourceData]);
            if (sourceData != targetData && Directory.Exists(sourceData))
            {
                CopyTree(sourceData, targetData, []);
            }

            // Last, because the unit starts once this file exists, and a restored node without its data would found an empty fleet.
            PrivateFile.CreateFolder(targetData);
            string text = TextFile.Decode(File.ReadAllBytes(configurationFile));
            PrivateFile.Replace(Path.Combine(target, FleetFolder.ConfigurationFile), WithDataDirectory(text, targetData));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{source} can't be installed: {error.Message} Run the command as root, and check the disk.", error);
        }
    }

    private static void CopyTree(string source, string target, string[] excluded)
    {
        PrivateFile.CreateFolder(target);
        foreach (string entry in Directory.GetFileSystemEntries(source).Except(excluded))
        {
            string copy = Path.Combine(target, Path.GetFileName(entry));
            if (new FileInfo(copy).LinkTarget is not null)
            {
                // Root follows no link that the service user may have left.
                File.Delete(copy);
            }

            if (Directory.Exists(entry))
            {
                CopyTree(entry, copy, excluded);
            }
            else
            {
                PrivateFile.Replace(copy, File.ReadAllBytes(entry));
            }
        }
    }

    // Replaces the value in the text, so the operator's comments and layout stay.
    private static byte[] WithDataDirectory(string text, string directory)
    {
        byte[] json = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(json, new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        reader.Read();
        while (reader.Read() && !reader.ValueTextEquals("dataDirectory"))
        {
            reader.Skip();
        }

        reader.Read();
        byte[] value = Encoding.UTF8.GetBytes($"\"{JsonEncodedText.Encode(directory)}\"");
        return [.. json.AsSpan(0, (int)reader.TokenStartIndex), .. value, .. json.AsSpan((int)reader.BytesConsumed)];
    }
}
