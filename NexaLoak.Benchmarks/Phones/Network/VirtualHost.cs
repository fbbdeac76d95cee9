using System.Diagnostics;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>A machine with its own network, processes, resolver and <c>/run</c>. It disappears even if this process is killed.</summary>
internal sealed class VirtualHost : IAsyncDisposable
{
    private const string TrustFile = "trusted.pem";
    private const int LogLines = 10;

    // The first process of the PID namespace. It ends with its standard input. resolv.conf may be a link into /run.
    private const string Init = """
        read -r pid _ </proc/self/stat
        resolver="$(realpath /etc/resolv.conf)"
        mount -t proc proc /proc
        mount -t tmpfs -o mode=0755 tmpfs /run
        mount -t tmpfs tmpfs /dev/shm
        [[ $resolver != /run/* ]] || install -D /dev/null "$resolver"
        echo "nameserver $0" >/run/resolver
        mount --bind /run/resolver "$resolver"
        ip link set lo up
        cd /run
        echo "$pid"
        while read -r _; do :; done
        """;

    private static readonly string[] Variables =
    [
        "HOME=/run",
        "TMPDIR=/run",
        $"SSL_CERT_FILE=/run/{TrustFile}",
        "SSL_CERT_DIR=/run/none",
        $"CURL_CA_BUNDLE=/run/{TrustFile}",
    ];

    private readonly Process _init;

    private VirtualHost(Process init, int pid) => (_init, Network) = (init, new NetworkNamespace(pid));

    public NetworkNamespace Network { get; }

    /// <summary>The last lines of each program in the background.</summary>
    public string LogTails =>
        string.Join('\n', Directory.GetFiles(PathOf(""), "*.log").SelectMany(log => File.ReadLines(log).TakeLast(LogLines)));

    /// <summary>Creates one that has only a loopback interface.</summary>
    /// <param name="resolver">The address of its DNS resolver.</param>
    /// <param name="trusted">The certificates that its programs trust, as PEM.</param>
    public static async Task<VirtualHost> CreateAsync(string resolver, string trusted)
    {
        Process init = CommandResult.Start("unshare", "--net", "--mount", "--pid", "--kill-child", "bash", "-ec", Init, resolver);
        if (!int.TryParse(await init.StandardOutput.ReadLineAsync(), out int pid))
        {
            using (init)
            {
                throw new DemoException($"The namespaces cannot be created: {await init.StandardError.ReadToEndAsync()}");
            }
        }

        var host = new VirtualHost(init, pid);
        await File.WriteAllTextAsync(host.PathOf(TrustFile), trusted);
        return host;
    }

    /// <summary>Where this process finds a file of the host's working directory.</summary>
    public string PathOf(string file) => $"/proc/{Network.Pid}/root/run/{file}";

    /// <summary>Runs a program to its end. The command may begin with variables.</summary>
    public Task<CommandResult> RunAsync(params string[] command) =>
        CommandResult.OfAsync(["nsenter", $"--target={Network.Pid}", "--net", "--mount", "--pid", "--wd", "env", .. Variables, .. command]);

    /// <summary>Starts a program in the background, with its output in <c>NAME.log</c>.</summary>
    /// <remarks>Linux shares the CPU between sessions, so in one of its own, a node is not starved by many phones.</remarks>
    public async Task StartAsync(string name, params string[] command) =>
        (await RunAsync(["sh", "-c", """setsid env "$@" >>"$0.log" 2>&1 &""", name, .. command])).Require();

    public async ValueTask DisposeAsync()
    {
        _init.StandardInput.Close();
        await _init.WaitForExitAsync();
        _init.Dispose();
    }
}
