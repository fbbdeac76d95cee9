using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Sealing;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Recovery;

/// <summary>The keys that a restore needs, in PEM: the fleet's CA, and its backup keys. A backup key alone is such a file too.</summary>
/// <param name="Authority">The CA; <c>null</c> if the file has none.</param>
/// <param name="BackupKeys">The private keys that open backups.</param>
internal sealed record RecoveryFile(SavedAuthority? Authority, IReadOnlyList<string> BackupKeys)
{
    /// <summary>Its name in the fleet's directory.</summary>
    public const string Name = "recovery.pem";

    private const int MaxBytes = 1 << 20;
    private const string Begin = "-----BEGIN";
    private const string Damaged = "It is truncated or damaged. Use another copy.";

    private const string NoKeys = $"It is not a recovery file. Name the {Name} from 'nexaloak up', or the key from 'nexaloak backup key'.";

    private const string Header = """
        NexaLoak recovery file. Keep it secret: it gives full access to the fleet and its backups.
        To rebuild the fleet on new servers, run:

            nexaloak up SERVER... --restore BACKUP --recovery-file THIS_FILE
        """;

    /// <summary>No keys.</summary>
    public static RecoveryFile Empty { get; } = new(null, []);

    /// <summary>Reads several files as one.</summary>
    /// <exception cref="OperatorException">One can't be used.</exception>
    public static RecoveryFile Read(params IEnumerable<string> files) => files.Select(ReadOne).Aggregate(Empty, (all, one) => all.And(one));

    /// <summary>Reads the file in a fleet's directory, if it has one.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static RecoveryFile In(string directory) => Read(new[] { Path.Combine(directory, Name) }.Where(File.Exists));

    /// <summary>Reads the content of a file. Text between the PEM blocks is ignored.</summary>
    /// <exception cref="InvalidDataException">It can't be used. The message has the cause and the remedy.</exception>
    public static RecoveryFile Parse(string text)
    {
        // Mail programs and password managers replace spaces and line breaks with other white space.
        string[] blocks = [.. string.Concat(text.Select(letter => char.IsWhiteSpace(letter) ? ' ' : letter)).Split(Begin).Skip(1)];
        if (!blocks.All(block => block.Contains("-----END", StringComparison.Ordinal)))
        {
            throw new InvalidDataException(Damaged);
        }

        try
        {
            string[] keys = [.. blocks.Where(block => HasLabel(block, "PRIVATE KEY")).Select(block => ReadKey(Begin + block))];
            string? certificate = Array.Find(blocks, block => HasLabel(block, "CERTIFICATE"));
            if (certificate is null)
            {
                return keys is [] ? throw new InvalidDataException(NoKeys) : new RecoveryFile(null, keys);
            }

            using var parsed = X509Certificate2.CreateFromPem(Begin + certificate);
            string key = Array.Find(keys, one => IsKeyOf(parsed, one)) ?? throw new InvalidDataException(Damaged);
            return new RecoveryFile(new SavedAuthority(parsed.ExportCertificatePem(), key), [.. keys.Except([key])]);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            throw new InvalidDataException(text.Contains("OPENSSH", StringComparison.Ordinal) ? NoKeys : Damaged, error);
        }
    }

    /// <summary>The keys of both. This file's CA takes precedence.</summary>
    public RecoveryFile And(RecoveryFile other) => new(Authority ?? other.Authority, [.. BackupKeys.Union(other.BackupKeys)]);

    /// <summary>Adds these keys to the file in a fleet's directory, with the directory's CA. No backup key is ever removed.</summary>
    /// <exception cref="OperatorException">The directory's CA or file can't be used.</exception>
    public void AddTo(string directory)
    {
        using ClusterCertificateAuthority authority = SavedAuthority.Load(directory);
        RecoveryFile all = In(directory).And(this) with { Authority = SavedAuthority.Of(authority) };
        PrivateFile.Replace(Path.Combine(directory, Name), all.ToText());
    }

    /// <summary>The content of the file. The CA comes first, so that a truncated file is not taken for one without a CA.</summary>
    public string ToText() =>
        string.Join("\n\n", ((string?[])[Header, Authority?.Certificate, Authority?.Key, .. BackupKeys]).OfType<string>()) + "\n";

    private static RecoveryFile ReadOne(string file)
    {
        try
        {
            // The file may be a pipe from a password manager, which has no length.
            using var content = new BinaryReader(File.OpenRead(file));
            byte[] bytes = content.ReadBytes(MaxBytes);
            return bytes.Length == MaxBytes || Box.IsBeginning(bytes)
                ? throw new InvalidDataException(NoKeys)
                : Parse(TextFile.Decode(bytes));
        }
        catch (InvalidDataException error)
        {
            throw new OperatorException($"{file} can't be used: {error.Message}", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"{file} can't be read: {error.Message} Check the path and its permissions.", error);
        }
    }

    private static bool HasLabel(string block, string label) => block.Split("-----")[0].EndsWith(label, StringComparison.Ordinal);

    private static string ReadKey(string block)
    {
        using var key = ECDiffieHellman.Create();
        key.ImportFromPem(block);
        return key.ExportPkcs8PrivateKeyPem();
    }

    private static bool IsKeyOf(X509Certificate2 certificate, string pem)
    {
        using var key = ECDiffieHellman.Create();
        key.ImportFromPem(pem);
        return key.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(certificate.PublicKey.ExportSubjectPublicKeyInfo());
    }
}
