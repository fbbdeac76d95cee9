using System.Globalization;

namespace Raft.Jepsen.Running.Processes;

/// <summary>What <c>/proc/ID/stat</c> shows of a process.</summary>
internal sealed record ProcessStat(int Id, char State, int Group, int Threads)
{
    // Positions among the fields after the program's name; see proc_pid_stat(5).
    private const int GroupField = 2;
    private const int ThreadsField = 17;

    /// <summary>The main thread can be a zombie while other threads still hold the files.</summary>
    public bool HasEnded => State is 'Z' or 'X' && Threads <= 1;

    /// <returns><c>null</c> if the process is gone.</returns>
    public static ProcessStat? Read(int id)
    {
        string text;
        try
        {
            text = File.ReadAllText($"/proc/{id}/stat");
        }
        catch (IOException)
        {
            return null;
        }

        string[] fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        return new ProcessStat(id, fields[0][0], Number(GroupField), Number(ThreadsField));

        int Number(int field) => int.Parse(fields[field], CultureInfo.InvariantCulture);
    }
}
