namespace NexaLoak.Orchestrator.Processes;

/// <summary>The files that the node has given to the programs in the data plane. All members throw the usual I/O errors.</summary>
internal interface ISharedFiles
{
    /// <summary>What the last refresh has found for the operator to fix; empty for nothing.</summary>
    string Trouble { get; }

    /// <summary>Prepares the start of a program that does not run, and returns the config to start it with.</summary>
    string Share(string program, ProgramFiles files);

    /// <summary>Repeats that for files that were renewed or created again, also for the programs of an earlier node.</summary>
    void Refresh();

    /// <summary>Deletes the copies of a program that has been stopped.</summary>
    void Withdraw(string program);
}
