namespace NexaLoak.Orchestrator.Processes;

/// <summary>The files that the node has given to the programs in the data plane. All members throw the usual I/O errors.</summary>
internal interface ISharedFiles
{
    /// <summary>Prepares the start of a program that does not run, and returns the config to start it with.</summary>
    string Share(string program, ProgramFiles files);

    /// <summary>Repeats that for files that were renewed or created again, also for the programs of an earlier node.</summary>
    void Refresh();

    /// <summary>Replaces the paths of copies in a program's output with those that the operator knows.</summary>
    string WithOriginalPaths(string program, string output);

    /// <summary>Deletes the copies of a program that has been stopped.</summary>
    void Withdraw(string program);
}
