using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

/// <summary>An empty Windows under Wine, with a Wine server of its own.</summary>
internal sealed class WinePrefix : IAsyncDisposable
{
    private readonly TempDirectory _directory = new();

    // Wine's services inherit the output of the first program, and keep it open. So that program is a shell, which ends with this process.
    private readonly ProgramRun _shell;

    // The overrides leave out Mono, Gecko and the desktop's menus.
    public WinePrefix() =>
        _shell = ProgramRun.StartTree([.. Variables, "WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=", "wine", "cmd", "/k", "ver"]);

    /// <summary>Goes before a command that starts <c>wine</c>. With write-xor-execute, the .NET runtime crashes under Wine 8.</summary>
    public string[] Variables => [$"WINEPREFIX={_directory.Path}", "WINEDEBUG=-all", "DISPLAY=", "DOTNET_EnableWriteXorExecute=0"];

    /// <summary>Waits until it has booted, and makes it Windows 10.</summary>
    public async Task SetUpAsync()
    {
        await Eventually.Holds(() => _shell.HasExited || _shell.Text.Contains("Windows"), "Wine boots");
        Assert.That(_shell.HasExited, Is.False, _shell.ErrorText);
        await ProgramRun.CheckAsync([.. Variables, "wine", "winecfg", "-v", "win10"]);
    }

    public async ValueTask DisposeAsync()
    {
        _shell.ExpectExit();
        await ProgramRun.CheckAsync([.. Variables, "sh", "-c", "wineserver --kill; wineserver --wait"]);
        _shell.Dispose();
        _directory.Dispose();
    }
}
