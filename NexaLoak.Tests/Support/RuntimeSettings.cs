using System.Text.Json;
using NUnit.Framework;

namespace NexaLoak.Tests.Support;

/// <summary>Checks the runtime settings of a built program, because MSBuild ignores a misspelled property.</summary>
internal static class RuntimeSettings
{
    public static void AssertSuitSmallServers(string project, string program, int gen0MiB)
    {
        string path = Path.Combine(Repository.Root, project, "bin", Repository.Configuration, "net11.0", $"{program}.runtimeconfig.json");
        using JsonDocument settings = JsonDocument.Parse(File.ReadAllText(path));
        JsonElement properties = settings.RootElement.GetProperty("runtimeOptions").GetProperty("configProperties");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(properties.GetProperty("System.GC.Server").GetBoolean(), Is.False);
            Assert.That(properties.GetProperty("System.GC.Gen0MaxBudget").GetInt64(), Is.EqualTo(gen0MiB << 20));
            Assert.That(properties.GetProperty("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit").GetInt32(), Is.EqualTo(12));
        }
    }
}
