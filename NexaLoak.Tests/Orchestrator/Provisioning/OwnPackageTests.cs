using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Which package a provisioned server gets after an upgrade.</summary>
[Platform("Linux")]
public sealed class OwnPackageTests
{
    [Test]
    public async Task A_stored_package_is_passed_on_only_after_this_server_has_installed_it()
    {
        using var data = new TempDirectory();
        using var launcher = new ChildLauncher();
        var shelf = new PackageShelf(data.Path);
        var package = new OwnPackage(shelf, data.Path, launcher);
        string installed = await shelf.TakeInAsync(new MemoryStream([1]), CancellationToken.None);
        string upgrade = Directory.CreateDirectory(Path.Combine(data.Path, "upgrade")).FullName;
        await File.WriteAllTextAsync(Path.Combine(upgrade, "installed"), installed + "\n");
        Assert.That(await package.FindAsync(CancellationToken.None), Is.EqualTo(shelf.PathOf(installed)));

        string refused = await shelf.TakeInAsync(new MemoryStream([2]), CancellationToken.None);

        Assert.That(await package.FindAsync(CancellationToken.None), Is.Not.EqualTo(shelf.PathOf(refused)));
    }
}
