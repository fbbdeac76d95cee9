using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Tests the Debian package on servers with a real systemd: run by <c>./test.sh --acceptance</c> and <c>--all</c> only.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class AcceptanceAttribute() : CategoryAttribute("Acceptance");
