namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>How an account's time or data was changed. Snapshots store the numbers.</summary>
internal enum PurchaseKind
{
    Edit = 0,
    Sale = 1,
    Renewal = 2,
    TopUp = 3,
    Extension = 4,
    Reset = 5,

    /// <summary>An edit that has set the limit of the present period, as shop bots do.</summary>
    Limit = 6,
}
