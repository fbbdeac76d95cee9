using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>The Debian package for the servers that lack it.</summary>
/// <param name="File">Its file; <c>null</c> for the package that is installed on this machine.</param>
/// <param name="Version">Its version.</param>
/// <param name="Architecture">Its Debian architecture.</param>
internal sealed partial record ServerPackage(string? File, string Version, string Architecture)
{
    private const string DpkgDeb = "/usr/bin/dpkg-deb";
    private const string Format = "--showformat=${Package}_${Version}_${Architecture}.deb\\n";

    /// <summary>Describes the named file or else the installed package; <c>null</c> if there is neither.</summary>
    /// <exception cref="OperatorException">The file is not a package of NexaLoak.</exception>
    public static async Task<ServerPackage?> FindAsync(string? file, CancellationToken cancellationToken)
    {
        if (file is null && !OwnPackage.IsInstalled)
        {
            return null;
        }

        // Without dpkg, as on macOS, only the file's name tells.
        string name = Path.GetFileName(file) ?? "";
        if (System.IO.File.Exists(DpkgDeb))
        {
            using var launcher = new ChildLauncher();
            string[] command = file is null ? ["dpkg-query", "--show", Format, "nexaloak"] : [DpkgDeb, "--show", Format, file];
            name = (await ProgramOutcome.OfAsync(launcher, command, cancellationToken)).LastLine;
        }

        return FileName().Match(name) is { Success: true } match
            ? new ServerPackage(file, match.Groups[1].Value, match.Groups[2].Value)
            : throw new OperatorException(
                $"{file ?? "The installed nexaloak"} is not a Debian package of NexaLoak. "
                    + "Name a file such as nexaloak_0.1.0_amd64.deb with --package."
            );
    }

    /// <summary>Whether a server that needs an installation must be sent the package.</summary>
    /// <exception cref="OperatorException">It must, and there is none for it.</exception>
    public static bool IsNeededOn(ServerFacts server, ServerPackage? package)
    {
        string architecture = server.One("architecture");
        bool fits = package?.Architecture == architecture;
        if (server.Has("package") && (!fits || server.One("package") == package!.Version))
        {
            return false;
        }

        string remedy = $"Name nexaloak_VERSION_{architecture}.deb with --package";
        return fits
            ? true
            : throw new OperatorException(
                package is null
                    ? $"There is no package for {server.Host}: this nexaloak was not installed from one. {remedy}."
                    : $"The package is for {package.Architecture}, and {server.Host} is {architecture}. {remedy}. "
                        + "For a fleet with both architectures, run the command once for each."
            );
    }

    [GeneratedRegex(@"\Anexaloak_([^_\s]+)_([a-z0-9]+)\.deb\z")]
    private static partial Regex FileName();
}
