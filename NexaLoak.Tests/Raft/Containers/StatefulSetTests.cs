using System.Diagnostics;
using System.Globalization;
using System.Net;
using NUnit.Framework;

namespace NexaLoak.Tests.Containers;

/// <summary>
/// The KeyValue sample as three processes with the manifest's settings. <c>RAFT_CONTAINER_ROUNDS</c> adds the full-size run, with that many
/// replacements.
/// </summary>
[Long]
internal sealed class StatefulSetTests
{
    private const string Readmitted = "This node has caught up and is readmitted";

    private static IEnumerable<int> Rounds =>
        Environment.GetEnvironmentVariable("RAFT_CONTAINER_ROUNDS") is { } rounds ? [int.Parse(rounds, CultureInfo.InvariantCulture)] : [1];

    [TestCaseSource(nameof(Rounds))]
    public async Task A_pod_returns_with_a_new_address_and_an_empty_volume_and_votes_again(int rounds)
    {
        bool isFullSize = rounds > 1;
        using var pods = new PodSet();
        await pods.PrepareAsync();
        await StartAllAsync(pods, isOrdered: !isFullSize);
        await using var load = new WriteLoad(pods, isFullSize ? 8 : 1, TimeSpan.FromMilliseconds(isFullSize ? 20 : 100));
        await load.ProgressAsync();
        for (int round = 0; round < rounds; round++)
        {
            await ReplaceAsync(pods, load, round % Manifest.Replicas);
        }

        if (isFullSize)
        {
            await UpdateAsync(pods, load);
            DeleteAll(pods);
            await StartAllAsync(pods, isOrdered: true);
        }

        // Without this pod, a write needs the acknowledgement of the one that was replaced last.
        int replaced = (rounds - 1) % Manifest.Replicas;
        pods.Kill((replaced + 1) % Manifest.Replicas);
        await load.ProgressAsync();
        await load.VerifyAsync(pods[replaced]);
        TestContext.Progress.WriteLine($"Replacements: {rounds}. Acknowledged writes read back: {load.Acknowledged}.");

        if (isFullSize)
        {
            await LoseTwoVolumesAsync(pods);
        }
    }

    /// <summary>As the StatefulSet controller does: with OrderedReady, a pod is created once the one before it is ready.</summary>
    private static async Task StartAllAsync(PodSet pods, bool isOrdered)
    {
        foreach (int ordinal in PodSet.Ordinals)
        {
            Create(pods, ordinal);
            await (isOrdered ? PassesAsync(pods[ordinal], "readinessProbe") : Task.CompletedTask);
        }

        await Task.WhenAll(pods.Running.Select(pod => AnswersAsync(pod, HttpStatusCode.OK, "The node is ready.")));
    }

    private static async Task ReplaceAsync(PodSet pods, WriteLoad load, int ordinal)
    {
        await pods[ordinal].UnplugAsync();
        pods.Kill(ordinal);
        pods.DeleteVolume(ordinal);
        int readmissions = pods.Logged(Readmitted);
        pods.Start(ordinal);

        // Its name still points at the old, silent address.
        await PassesAsync(pods[ordinal], "livenessProbe");
        Assert.That((await pods[ordinal].ProbeAsync("readinessProbe")).Status, Is.Not.EqualTo(HttpStatusCode.OK));
        await load.ProgressAsync();

        long published = Stopwatch.GetTimestamp();
        pods.Publish(ordinal);
        await AnswersAsync(pods[ordinal], HttpStatusCode.OK, "The node is ready.");
        TestContext.Progress.WriteLine(
            $"Pod {ordinal} was ready {Stopwatch.GetElapsedTime(published).TotalSeconds:F1} s after its DNS update."
        );
        await Eventually.Holds(() => pods.Logged(Readmitted) > readmissions, "the pod did not vote before it was readmitted");
    }

    private static async Task UpdateAsync(PodSet pods, WriteLoad load)
    {
        foreach (int ordinal in PodSet.Ordinals.Reverse())
        {
            await pods[ordinal].TerminateAsync();
            pods.Kill(ordinal);
            pods.Publish(ordinal);
            await load.ProgressAsync();
            Create(pods, ordinal);
            await PassesAsync(pods[ordinal], "readinessProbe");
        }
    }

    private static async Task LoseTwoVolumesAsync(PodSet pods)
    {
        DeleteAll(pods);
        pods.DeleteVolume(0);
        pods.DeleteVolume(1);
        Create(pods, 0);
        Create(pods, 1);
        await Task.WhenAll(pods.Running.Select(pod => AnswersAsync(pod, HttpStatusCode.OK, "founders to answer: 3.")));

        Create(pods, 2);
        foreach (Pod pod in pods.Running)
        {
            await AnswersAsync(pod, HttpStatusCode.ServiceUnavailable, "run QuorumRecovery");
            Assert.That((await pod.SendAsync(HttpMethod.Put, "/kv/a?value=b")).Status, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
            await PassesAsync(pod, "livenessProbe");
        }
    }

    private static void Create(PodSet pods, int ordinal)
    {
        pods.Start(ordinal);
        pods.Publish(ordinal);
    }

    private static void DeleteAll(PodSet pods)
    {
        foreach (int ordinal in PodSet.Ordinals.Where(pods.IsRunning))
        {
            pods.Kill(ordinal);
        }

        PodSet.Ordinals.ToList().ForEach(pods.Publish);
    }

    private static Task<(HttpStatusCode Status, string Body)> PassesAsync(Pod pod, string probe) =>
        Eventually.ReadsAsync(() => pod.ProbeAsync(probe), answer => answer.Status == HttpStatusCode.OK, $"the {probe} passes");

    private static Task<(HttpStatusCode Status, string Body)> AnswersAsync(Pod pod, HttpStatusCode status, string text) =>
        Eventually.ReadsAsync(
            () => pod.ProbeAsync("readinessProbe"),
            answer => answer.Status == status && answer.Body.Contains(text, StringComparison.Ordinal),
            $"the readiness probe answers {status} with '{text}'"
        );
}
