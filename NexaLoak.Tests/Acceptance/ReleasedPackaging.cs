namespace NexaLoak.Tests.Acceptance;

/// <summary>The scripts and units of a released package, around the program under test, which saves a second native build.</summary>
internal static class ReleasedPackaging
{
    public const string Package = "/root/released.deb";
    public const string Version = "0.0.1";

    /// <summary>A release whose engine is a child of the node.</summary>
    public const string WithoutDataPlane = "a0c6518";

    /// <summary>A release whose data plane has the node's user.</summary>
    public const string WithDataPlane = "38d953e";

    /// <summary>Creates <see cref="Package"/> on a server and installs it, with these of Debian's packages.</summary>
    public static async Task InstallAsync(Server server, string commit, params string[] packages)
    {
        using var folder = new TempDirectory();
        string archive = Path.Combine(folder.Path, "released.tar");
        string[] others = commit is WithDataPlane
            ? ["NexaLoak.Orchestrator/Commands/Completion", "docs/README.md"]
            : ["docs/installing.md"];
        string[] paths = ["NexaLoak.Orchestrator/Packaging", "LICENSE", .. others];
        ProgramResult git = await ProgramRun.RunCommandAsync(["git", "-C", Repository.Root, "archive", "-o", archive, commit, .. paths]);
        Prerequisites.Require(git.ExitCode == 0, "git-history", $"This clone does not have {commit}: {git.ErrorText}");

        await server.CopyAsync(archive, "released/source.tar");
        await server.RunAsync($"""
            cd released
            tar -xf source.tar
            dpkg-deb --extract ../nexaloak_*.deb current
            sed -i s/-Zxz/-Znone/ {paths[0]}/make-deb
            SOURCE_DATE_EPOCH=1 {paths[0]}/make-deb "$(dpkg --print-architecture)" current/usr/bin/nexaloak {Version} {Package}
            apt-get install {Package} {string.Join(' ', packages)}
            """);
    }
}
