namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the disks that are nearly full. A server's last report stands, because a full disk may stop its node.</summary>
internal static class DiskFindings
{
    /// <summary>With less free space, the operator is warned.</summary>
    public const uint LowMib = 256;

    /// <summary>With less free space, the log cannot add a file.</summary>
    public const uint FullMib = 16;

    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        from server in fleet.Vitals.Keys.Union([view.Name])
        let free = server == view.Name ? view.DiskFreeMib : fleet.Vitals[server].DiskFreeMib
        where free is > 0 and < LowMib
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("disk_full", $"The disk of {server:server} is nearly full"),
            0,
            Message.Of("disk_space_left", $"{free:free} MiB are free, and the node stops when it cannot write."),
            Message.Of("free_disk_space", $"Free some space on {server:server}. 'du -ah /var | sort -h | tail' shows the largest files.")
        ).As(free < FullMib ? FindingKind.Disk : FindingKind.Independent, server);
}
