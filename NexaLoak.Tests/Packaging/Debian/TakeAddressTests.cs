using System.Runtime.Versioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>What the node writes down for root is an address, or nothing.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class TakeAddressTests
{
    [TestCase("198.51.100.7\n203.0.113.9\n", "198.51.100.7/32 203.0.113.9/32", "")]
    [TestCase("198.51.100.7 dev lo\n", "", "'198.51.100.7 dev lo' is not an address")]
    [TestCase("$(touch taken)\n-batch\n203.0.113.9\n", "203.0.113.9/32", "'-batch' is not an address")]
    [TestCase("\u001b[2J\n", "", "'?[2J' is not an address")]
    public async Task Only_addresses_come_onto_the_interface(string wanted, string taken, string complaint)
    {
        using var root = new TempDirectory();
        string calls = Path.Combine(root.Path, "calls");
        string bin = Directory.CreateDirectory(Path.Combine(root.Path, "bin")).FullName;
        Directory.CreateDirectory(Path.Combine(root.Path, "var/lib/nexaloak/address"));
        await File.WriteAllTextAsync(Path.Combine(root.Path, "var/lib/nexaloak/address/wanted"), wanted);
        await File.WriteAllTextAsync(Path.Combine(bin, "ip"), $"#!/bin/sh\n[ \"$2\" = route ] && echo 'default via 10.0.0.1 dev wire' || echo \"$*\" >>{calls}\n");
        File.SetUnixFileMode(Path.Combine(bin, "ip"), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        ProgramResult result = await ProgramRun.RunCommandAsync(["env", $"PATH={bin}:/usr/bin:/bin", $"NEXALOAK_ROOT={root.Path}", Path.Combine(DebianPackage.Sources, "take-address")]);

        string[] expected = [.. taken.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(address => $"-4 address replace {address} dev wire")];
        Assert.That(File.Exists(calls) ? await File.ReadAllLinesAsync(calls) : [], Is.EqualTo(expected));
        Assert.That(result.ErrorText, Does.Contain(complaint));
        Assert.That(result.ExitCode, Is.Zero);
    }
}
