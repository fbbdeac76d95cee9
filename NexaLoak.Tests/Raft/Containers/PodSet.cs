using System.Collections.Concurrent;
using System.Net;
using System.Text;
using NUnit.Framework;

namespace NexaLoak.Tests.Containers;

/// <summary>
/// Runs the manifest's pods without Kubernetes: on a bridge in a network namespace, with directories for volumes and a hosts file for DNS.
/// </summary>
internal sealed class PodSet : IDisposable
{
    private const int HostsBytes = 1024;

    private readonly Sandbox _bridge = CreateBridge();
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentDictionary<int, Pod> _pods = [];
    private readonly Dictionary<int, IPAddress> _records = [];
    private readonly ConcurrentQueue<string> _output = [];
    private int _started;

    public static IEnumerable<int> Ordinals => Enumerable.Range(0, Manifest.Replicas);

    public Pod[] Running => [.. _pods.Values];

    public Pod this[int ordinal] => _pods[ordinal];

    public bool IsRunning(int ordinal) => _pods.ContainsKey(ordinal);

    /// <summary>How many lines of all pods' logs contain a text.</summary>
    public int Logged(string text) => _output.Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Issues the certificates with the sample's script.</summary>
    public Task PrepareAsync()
    {
        File.WriteAllText(_folder.File("nsswitch.conf"), "hosts: files\n");
        WriteHosts();
        string[] arguments =
        [
            Manifest.Environment(0)["Raft__ClusterId"],
            Manifest.StatefulSet.Text("metadata.name"),
            $"{Manifest.Replicas}",
            _folder.File("pki"),
        ];
        return ProgramRun.CheckAsync([Path.Combine(Manifest.Directory, "certificates.sh"), .. arguments]);
    }

    /// <summary>Starts a pod at an IP address that none had before. Its name does not change until <see cref="Publish"/>.</summary>
    public void Start(int ordinal)
    {
        int serial = ++_started;
        var address = new IPAddress([10, 42, (byte)(serial / 200), (byte)(1 + (serial % 200))]);
        var sandbox = new Sandbox(
            $"""
            hostname {Manifest.PodName(ordinal)}
            mount --bind '{_folder.File("hosts")}' /etc/hosts
            mount --bind '{_folder.File("nsswitch.conf")}' /etc/nsswitch.conf
            ip link add eth0 type veth peer name pod{serial} netns {_bridge.ProcessId}
            nsenter --target={_bridge.ProcessId} --net ip link set pod{serial} master pods up
            ip address add {address}/16 dev eth0
            ip link set eth0 up
            ip link set lo up
            """
        );
        Dictionary<string, string> environment = Manifest
            .Environment(ordinal)
            .ToDictionary(
                variable => variable.Key,
                variable => Mount(Mount(variable.Value, "data", Volume(ordinal)), "tls", _folder.File("pki/secret"))
            );
        _pods[ordinal] = new Pod(sandbox, address, environment, _folder.File($"{serial}.sock"), line =>
            _output.Enqueue($"{ordinal}: {line}")
        );
    }

    /// <summary>Points the pod's name at its address, or removes the name of a pod that does not run.</summary>
    public void Publish(int ordinal)
    {
        _records.Remove(ordinal);
        if (_pods.TryGetValue(ordinal, out Pod? pod))
        {
            _records[ordinal] = pod.Address;
        }

        WriteHosts();
    }

    public void Kill(int ordinal)
    {
        _pods.TryRemove(ordinal, out Pod? pod);
        pod!.Dispose();
    }

    public void DeleteVolume(int ordinal) => Directory.Delete(Volume(ordinal), recursive: true);

    public void Dispose()
    {
        _pods.Keys.ToList().ForEach(Kill);
        _bridge.Dispose();
        _folder.Dispose();
        TestContext.Out.WriteLine(string.Join('\n', _output.TakeLast(400)));
    }

    private static Sandbox CreateBridge()
    {
        Prerequisites.Root();
        Prerequisites.Program("openssl");

        try
        {
            return new Sandbox("ip link add pods type bridge\nip link set pods up");
        }
        catch (InvalidOperationException error)
        {
            throw Prerequisites.Missing("namespaces", error.Message);
        }
    }

    private static string Mount(string value, string volume, string directory) =>
        Manifest.MountPath(volume) is var path && value.StartsWith($"{path}/", StringComparison.Ordinal)
            ? directory + value[path.Length..]
            : value;

    private string Volume(int ordinal) => Directory.CreateDirectory(_folder.File($"data-{ordinal}")).FullName;

    /// <summary>Overwrites the mounted file in place and at a fixed size, so that pods never find it empty.</summary>
    private void WriteHosts()
    {
        string records = string.Concat(_records.Select(record => $"{record.Value} {Manifest.DnsName(record.Key)}\n"));
        using var file = new FileStream(_folder.File("hosts"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        file.Write(Encoding.ASCII.GetBytes(records.PadRight(HostsBytes, '\n')));
    }
}
