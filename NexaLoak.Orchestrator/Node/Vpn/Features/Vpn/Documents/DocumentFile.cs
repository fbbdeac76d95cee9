using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Features.Vpn.Documents;

/// <summary>Reads a document as editors save it, with the line ends of any system.</summary>
internal static class DocumentFile
{
    // In UTF-16 each letter of a document has two bytes.
    private const int MostBytes = 2 * VpnDocument.MaxBytes;

    /// <summary>Reads a file.</summary>
    /// <exception cref="OperatorException">It can't be read, is too large, or is not text.</exception>
    public static string Read(string file)
    {
        try
        {
            return TextFile.Decode(ReadBytes(file)).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        }
        catch (InvalidDataException error)
        {
            throw new OperatorException($"{file}: {error.Message}", error);
        }
    }

    private static byte[] ReadBytes(string file)
    {
        try
        {
            using FileStream stream = File.OpenRead(file);
            byte[] bytes = new byte[MostBytes + 1];
            int length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            return length <= MostBytes
                ? bytes[..length]
                : throw new OperatorException(
                    $"{file} has more than {VpnDocument.MaxBytes >> 10} KiB, the limit for a VPN config. Shorten it.");
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new OperatorException($"{file}: there is no such file. Give the path of the VPN service's configuration.", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"{file} can't be read: {error.Message} Check that it is a file, and its permissions.", error);
        }
    }
}
