namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>What brings a server's users back to it, or to another one. The cheapest stand first.</summary>
internal enum Remedy
{
    /// <summary>Leave everything as it is, and ask a human.</summary>
    Hold,

    /// <summary>Take the address out of the domain.</summary>
    LeaveDomain,

    /// <summary>Name the server's IPv6 address in the domain.</summary>
    Ipv6,

    /// <summary>Have the users' apps connect differently.</summary>
    ClientSettings,

    /// <summary>Serve on another port too.</summary>
    OtherPort,

    /// <summary>Give the same server another address.</summary>
    OtherAddress,

    /// <summary>Lead the users through a server that they reach.</summary>
    Relay,

    /// <summary>Rent a server elsewhere.</summary>
    OtherServer,

    /// <summary>Serve under another name.</summary>
    OtherName,
}
