using System.Diagnostics;
using System.Runtime.InteropServices;

namespace NexaLoak.Benchmarks.Cluster.Peers;

/// <summary>Installs and builds what is measured, from Debian and NuGet alone.</summary>
internal static class PeerTools
{
    /// <summary>Where Debian's packages put the sources of Go's libraries.</summary>
    public const string Gocode = "/usr/share/gocode";

    public const string SourcesInCheckout = "NexaLoak.Benchmarks/Cluster";

    /// <summary>Where the sources of the measured programs are: beside this program's own.</summary>
    private static readonly string Sources = Path.GetFullPath("../../../Cluster", AppContext.BaseDirectory);

    /// <summary>Sees to it that a package of Debian is there.</summary>
    /// <param name="package">Its name.</param>
    /// <param name="file">A file that it brings.</param>
    public static async Task RequireAsync(string package, string file)
    {
        if (!Path.Exists(file) && Environment.IsPrivilegedProcess && File.Exists("/usr/bin/apt-get"))
        {
            Console.WriteLine($"installing {package}");
            string noServices = Path.GetFullPath("../../.ci/no-services", Sources);
            string[] options = ["-o", "DPkg::Lock::Timeout=300", "-o", $"DPkg::Path={noServices}:/usr/sbin:/usr/bin:/sbin:/bin", "-qq"];
            await RunAsync(new ProcessStartInfo("apt-get", [.. options, "update"]));
            await RunAsync(new ProcessStartInfo("apt-get", [.. options, "install", "-y", "--no-install-recommends", package]));
        }

        if (!Path.Exists(file))
        {
            throw new PeerMissingException($"Debian's package {package} is missing: install it, or run this as root.");
        }
    }

    /// <summary>Builds a program with a tool, which runs in the folder of its sources.</summary>
    /// <param name="program">That folder, below this one's parent.</param>
    /// <param name="tool">Makes the tool's command line from where the result belongs.</param>
    /// <param name="checkout">Another checkout to take the sources from.</param>
    /// <returns>Where the result is.</returns>
    private static async Task<string> BuildAsync(string program, Func<string, ProcessStartInfo> tool, string? checkout = null)
    {
        string source = Path.Combine(checkout is null ? Sources : Path.Combine(checkout, SourcesInCheckout), program);
        if (!Directory.Exists(source))
        {
            throw new PeerMissingException($"Its sources are not in {source}: run the benchmark with 'dotnet run' from the repository.");
        }

        Console.WriteLine($"building {Path.GetFileName(program)}");
        string target = Path.Combine(AppContext.BaseDirectory, checkout is null ? "built" : "baseline", Path.GetFileName(program));
        ProcessStartInfo start = tool(target);
        start.WorkingDirectory = source;
        string output = await RunAsync(start);
        return Path.Exists(target) ? target : throw new PeerMissingException($"It can't be built: {output}");
    }

    /// <summary>Builds a program in Go, from the libraries that Debian has.</summary>
    public static async Task<string> BuildGoAsync(string program, string goPath = Gocode)
    {
        await RequireAsync("golang-go", "/usr/bin/go");
        return await BuildAsync(program, target => new ProcessStartInfo("go", ["build", "-o", target, "."])
        {
            Environment = { ["GO111MODULE"] = "off", ["GOPATH"] = goPath },
        });
    }

    /// <summary>Publishes a .NET program, and returns its folder.</summary>
    public static async Task<string> PublishAsync(string program, bool native, string? checkout = null)
    {
        // The runtime's packages depend on the platform. They stay out of the lock files, which are the same for all.
        string[] options = ["-c", "Release", "-v", "quiet", "-nr:false", "-p:NuGetLockFilePath=obj/publish.lock.json", "-p:RestoreLockedMode=false"];
        string[] compiler = ["-p:PublishAot=false"];
        if (native)
        {
            await RequireAsync("gcc", "/usr/bin/gcc");
            compiler = ["-r", $"linux-{RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant()}"];
        }

        return await BuildAsync(program, target => new("dotnet", ["publish", .. options, .. compiler, "-o", target]), checkout);
    }

    /// <summary>Runs a program to its end, and returns its output.</summary>
    public static async Task<string> RunAsync(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        using Process process = Process.Start(start)!;
        using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => process.Kill(entireProcessTree: true));
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync() + await errors;
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output : throw new PeerMissingException($"{start.FileName} failed: {output.Trim()}");
    }
}
