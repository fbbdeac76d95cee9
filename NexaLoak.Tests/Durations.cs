using NUnit.Framework;

// Fixtures share nothing but what marks them as not parallelizable.
[assembly: Parallelizable(ParallelScope.Fixtures)]

namespace NexaLoak.Tests;

/// <summary>Takes some seconds or more, mostly for whole processes, fleets, disks or builds: <c>./test.sh --quick</c> leaves it out.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SlowAttribute() : CategoryAttribute("Slow");

/// <summary>Too costly for <c>./test.sh</c>: <c>.ci/run</c> and <c>./test.sh --long</c> run it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class LongAttribute() : CategoryAttribute("Long");

/// <summary>Too costly for <c>.ci/run</c>: <c>.ci/nightly</c> and <c>./test.sh --nightly</c> run it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NightlyAttribute() : CategoryAttribute("Nightly");
