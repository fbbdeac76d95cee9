using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>Compares a text with the file that holds what it should be.</summary>
internal static class GoldenFile
{
    public static void Check(string name, string text)
    {
        string folder = Path.Combine(Repository.Root, "NexaLoak.Tests", "Orchestrator", "Xray", "Profiles", "Golden");
        string file = Path.Combine(folder, name);
        if (File.Exists(file) && File.ReadAllText(file) == text)
        {
            return;
        }

        string actual = Path.Combine(TestContext.CurrentContext.WorkDirectory, name);
        File.WriteAllText(actual, text);
        Assert.Fail($"It differs from {file}. What it is lies in {actual}: compare them, and put it there if it is right.");
    }
}
