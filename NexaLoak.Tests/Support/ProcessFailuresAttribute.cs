using System.Collections.Concurrent;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

[assembly: ProcessFailures]

namespace NexaLoak.Tests.Support;

/// <summary>Adds the processes that died to a failed test's message. The test itself often sees only a timeout.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class ProcessFailuresAttribute : Attribute, ITestAction
{
    private const int MaxShown = 10;

    private static readonly ConcurrentQueue<(string Owner, string Text)> Failures = new();

    public ActionTargets Targets => ActionTargets.Test;

    /// <summary>The ID of the running test, or of its fixture during the one-time set-up.</summary>
    public static string CurrentOwner => TestExecutionContext.CurrentContext.CurrentTest.Id;

    public static void Record(string owner, string failure) => Failures.Enqueue((owner, failure));

    /// <summary>The latest failures of the processes that a test or its fixture has started.</summary>
    public static string[] Of(ITest test) =>
        [.. Failures.Where(failure => IsWithin(test, failure.Owner)).Select(failure => failure.Text).Distinct().TakeLast(MaxShown)];

    public void BeforeTest(ITest test) { }

    public void AfterTest(ITest test)
    {
        TestResult result = TestExecutionContext.CurrentContext.CurrentResult;
        if (result.ResultState.Status == TestStatus.Failed && Of(test) is [_, ..] failures)
        {
            result.SetResult(result.ResultState, string.Join('\n', [result.Message, .. failures]), result.StackTrace);
        }
    }

    private static bool IsWithin(ITest? test, string owner) => test is not null && (test.Id == owner || IsWithin(test.Parent, owner));
}
