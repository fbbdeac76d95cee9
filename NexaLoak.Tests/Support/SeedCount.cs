namespace NexaLoak.Tests.Support;

/// <summary>Decides how many seeds or random cases a test tries.</summary>
internal static class SeedCount
{
    private const int DefaultDivisor = 10;

    /// <summary>The full count with <c>NEXALOAK_ALL_SEEDS=1</c>, which <c>.ci/run</c> sets, and otherwise a tenth of it.</summary>
    public static int Of(int full) => CampaignSetting.Read("NEXALOAK_ALL_SEEDS", 0) > 0 ? full : Math.Max(1, full / DefaultDivisor);
}
