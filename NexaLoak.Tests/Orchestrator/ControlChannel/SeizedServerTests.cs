using System.Globalization;
using System.Text;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>What somebody finds who takes a server: its files and its memory are searched for what it must not know.</summary>
[Platform(Include = "Linux", Reason = "The memory of a process is read through /proc.")]
[Parallelizable]
[Long]
public sealed class SeizedServerTests
{
    private const string Planted = "a-name-that-the-server-has-to-know";

    [Test]
    public async Task Neither_disk_nor_memory_of_an_exit_hold_a_secret_of_the_fleet()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        string chat = $"bot-{Guid.NewGuid():N}";
        string file = Path.Combine(fleet.Root, "bot");
        await File.WriteAllTextAsync(file, chat);
        await fleet.CommandAsync(1, "secrets", "set", "bot", "--file", file);
        SiteCertificate.Write(fleet.Root);
        string site = Path.Combine(fleet.Root, "site");
        await File.WriteAllLinesAsync(file, [Planted, File.ReadAllText($"{site}.crt"), File.ReadAllText($"{site}.key")]);
        await fleet.CommandAsync(1, "secrets", "set", "domain-tls", "--file", file);
        string user = $"user-{Guid.NewGuid():N}";
        await fleet.CommandAsync(1, "users", "add", user, "--note", user);
        (string What, byte[] Bytes)[] secrets =
        [
            ("a user's name", Encoding.ASCII.GetBytes(user)),
            ("the bot's token", Encoding.ASCII.GetBytes(chat)),
            ("Cloudflare's token", Encoding.ASCII.GetBytes(fleet.Cloud.Token)),
            .. KeysOf(Path.Combine(fleet.Authority, "ca.key"), Path.Combine(fleet.FolderOf(1), "node.key"), Path.Combine(fleet.FolderOf(1), "data", "seal.key")),
        ];

        await Eventually.Holds(() => Memory(fleet.RunOf(2).Pid).Exists(part => Holds(part, Encoding.ASCII.GetBytes(Planted))), "what it has to know is found in its memory");

        List<byte[]> found = [.. Memory(fleet.RunOf(2).Pid), .. Files(fleet.FolderOf(2))];
        foreach ((string what, byte[] bytes) in secrets)
        {
            Assert.That(found.Exists(part => Holds(part, bytes)), Is.False, $"{what} is there");
        }

        Assert.That(Files(fleet.FolderOf(2)).Exists(part => Holds(part, Encoding.ASCII.GetBytes(Planted))), Is.False, "the domain's key lies on the disk");
        List<byte[]> log = Files(Path.Combine(fleet.FolderOf(1), "data", "raft"));
        Assert.That(log.Exists(part => Holds(part, Encoding.ASCII.GetBytes(chat)) || Holds(part, Encoding.ASCII.GetBytes(Planted))), Is.False, "a secret is in clear in a voter's log");
    }

    [Test]
    public async Task Neither_a_founder_nor_an_admitted_voter_has_the_CA_key()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        ProgramResult admitted = await ProgramRun.RunAsync("admit", "n2", "--authority", fleet.Authority, "--wait");
        admitted.Require();

        string file = Path.Combine(fleet.Authority, "ca.key");
        byte[] key = KeysOf(file).Single().Bytes;
        Assert.That(Holds(Encoding.ASCII.GetBytes(string.Concat(File.ReadAllLines(file))), key), Is.True, "the search finds the key");
        byte[] line = Encoding.ASCII.GetBytes(File.ReadAllLines(file)[2]);
        foreach (int voter in (int[])[1, 2])
        {
            List<byte[]> found = [.. Memory(fleet.RunOf(voter).Pid), .. Files(fleet.FolderOf(voter))];
            Assert.That(found.Exists(part => Holds(part, key) || Holds(part, line)), Is.False, $"n{voter} has the key");
        }
    }

    // The middle of the Base64 text: what PEM and DER have in common is no secret.
    private static IEnumerable<(string What, byte[] Bytes)> KeysOf(params string[] files) => files.Select(file =>
    {
        string text = string.Concat(File.ReadAllLines(file).Where(line => !line.StartsWith("-----", StringComparison.Ordinal)));
        return (file, Convert.FromBase64String(text)[36..68]);
    });

    private static bool Holds(byte[] part, byte[] secret) =>
        part.AsSpan().IndexOf(secret) >= 0
        || part.AsSpan().IndexOf(Encoding.ASCII.GetBytes(Convert.ToHexStringLower(secret))) >= 0
        || part.AsSpan().IndexOf(Encoding.ASCII.GetBytes(Convert.ToHexString(secret))) >= 0
        || part.AsSpan().IndexOf(Encoding.Unicode.GetBytes(Encoding.Latin1.GetString(secret))) >= 0
        || Enumerable.Range(0, 3).Any(shift => part.AsSpan().IndexOf(Base64(secret, shift)) >= 0);

    // Three forms, by where in a group of three bytes it begins; without the characters that depend on what stands around.
    private static byte[] Base64(byte[] secret, int shift)
    {
        int skipped = (3 - shift) % 3;
        int length = (secret.Length - skipped) / 3 * 3;
        return Encoding.ASCII.GetBytes(Convert.ToBase64String(secret.AsSpan(skipped, length)));
    }

    private static List<byte[]> Files(string folder) =>
    [
        .. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Where(file => Path.GetFileName(file) is not ("operator.sock" or "lock")).Select(ReadShared),
    ];

    private static byte[] ReadShared(string file)
    {
        try
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var content = new MemoryStream();
            stream.CopyTo(content);
            return content.ToArray();
        }
        catch (FileNotFoundException)
        {
            // The node has renamed a draft, or deleted the file, since the listing.
            return Path.GetExtension(file) == ".new" ? ReadShared(Path.ChangeExtension(file, null)) : [];
        }
    }

    private static List<byte[]> Memory(int pid)
    {
        var parts = new List<byte[]>();
        using FileStream memory = File.OpenRead(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/mem"));
        foreach (string line in File.ReadLines(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/maps")).Where(line => line.Contains(" rw", StringComparison.Ordinal)))
        {
            string[] range = line.Split(' ')[0].Split('-');
            (long from, long to) = (Convert.ToInt64(range[0], 16), Convert.ToInt64(range[1], 16));
            byte[] part = new byte[Math.Min(to - from, 256 << 20)];
            try
            {
                memory.Seek(from, SeekOrigin.Begin);
                parts.Add(part[..memory.ReadAtLeast(part, part.Length, throwOnEndOfStream: false)]);
            }
            catch (IOException)
            {
                // Reserved, and not in use.
            }
        }

        return parts;
    }
}
