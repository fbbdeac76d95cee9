using System.Diagnostics.CodeAnalysis;
using NUnit.Framework;

namespace NexaLoak.Tests.Support;

/// <summary>States what a test needs from the machine. This is the only place that skips a test.</summary>
/// <remarks>The test scripts group skips by the name in <c>Missing prerequisite: NAME.</c>, so a name is one stable word.</remarks>
internal static class Prerequisites
{
    /// <summary>Skips the test unless the prerequisite is met.</summary>
    public static void Require([DoesNotReturnIf(false)] bool met, string name, string detail = "")
    {
        if (!met)
        {
            throw Missing(name, detail);
        }
    }

    /// <summary>The exception that skips a test, for a prerequisite that is known to be missing.</summary>
    public static IgnoreException Missing(string name, string detail) => new($"Missing prerequisite: {name}. {detail}".TrimEnd());

    public static void Root() => Require(Environment.IsPrivilegedProcess, "root");

    /// <summary>Returns the path of a program, or skips the test. The prerequisite is named after the file.</summary>
    /// <param name="name">A name to look up, or an absolute path if only that copy will do.</param>
    public static string Program(string name)
    {
        string? path = Find(name);
        Require(path is not null, Path.GetFileName(name), $"{name} is not installed.");
        return path;
    }

    /// <summary>Searches <c>PATH</c>, then <c>/usr/sbin</c> and <c>/sbin</c>, without skipping.</summary>
    public static string? Find(string name) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin"
            .Split(':')
            .Where(Path.IsPathRooted)
            .Select(directory => Path.Combine(directory, name))
            .FirstOrDefault(File.Exists);

    /// <summary>Returns an environment variable, or skips the test if it is empty.</summary>
    public static string Variable(string variable, string name, string detail)
    {
        string? value = Environment.GetEnvironmentVariable(variable);
        Require(!string.IsNullOrEmpty(value), name, $"{variable} is not set. {detail}");
        return value;
    }

    /// <summary>Returns the path of the Debian package under test, or skips the test.</summary>
    public static string Package() => Variable("NEXALOAK_PACKAGE", "package", "Run ./test.sh --acceptance.");
}
