using System.Globalization;
using System.Reflection;
using NexaLoak.Tests.Watchdog;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

[assembly: Watchdog]

namespace NexaLoak.Tests.Watchdog;

/// <summary>Puts the run under a <see cref="RunWatchdog"/> when <see cref="TimeoutVariable"/> is set, as test.sh does.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class WatchdogAttribute : Attribute, ITestAction
{
    public const string TimeoutVariable = "NEXALOAK_HANG_SECONDS";

    private Action? _stop;

    public ActionTargets Targets => ActionTargets.Suite;

    public void BeforeTest(ITest test)
    {
        if (Environment.GetEnvironmentVariable(TimeoutVariable) is not { Length: > 0 } text)
        {
            return;
        }

        if (!int.TryParse(text, CultureInfo.InvariantCulture, out int seconds) || seconds <= 0)
        {
            throw new InvalidOperationException($"{TimeoutVariable} is '{text}'. Set it to a positive number of seconds, such as 600.");
        }

        // NUnit has no public hook that runs before the one-time set-up of every fixture.
        PropertyInfo listener = typeof(TestExecutionContext).GetProperty("Listener", BindingFlags.Instance | BindingFlags.NonPublic)
            ?? throw new MissingMemberException(nameof(TestExecutionContext), "Listener");
        TestExecutionContext context = TestExecutionContext.CurrentContext;
        var watchdog = new RunWatchdog((ITestListener)listener.GetValue(context)!, TimeSpan.FromSeconds(seconds));
        listener.SetValue(context, watchdog);
        _stop = watchdog.Dispose;
    }

    public void AfterTest(ITest test) => _stop?.Invoke();
}
