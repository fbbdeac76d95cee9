using System.Runtime.InteropServices;

namespace Raft.Jepsen.Serving;

/// <summary>
/// Ends this process with the one that started it, however that ends. Linux kills it then, also when it is suspended; the end of its standard input,
/// which the parent holds open, covers a parent that was gone before Linux was asked.
/// </summary>
internal sealed partial class ParentWatch : IDisposable
{
    private const int SetParentDeathSignal = 1; // PR_SET_PDEATHSIG
    private const int Kill = 9; // SIGKILL
    private const int ParentGone = 1;

    // A Ctrl-C at the terminal, and its end, go to the parent's children too, which the parent ends itself, in order.
    private readonly PosixSignalRegistration[] _ignored =
        [.. new[] { PosixSignal.SIGINT, PosixSignal.SIGHUP }.Select(signal => PosixSignalRegistration.Create(signal, context => context.Cancel = true))];

    public ParentWatch()
    {
        if (ProcessControl(SetParentDeathSignal, Kill, 0, 0, 0) != 0)
        {
            throw new InvalidOperationException($"prctl failed: {Marshal.GetLastPInvokeErrorMessage()}.");
        }

        var watch = new Thread(AwaitEndOfInput) { IsBackground = true, Name = "parent watch" };
        watch.Start();
    }

    public void Dispose() => Array.ForEach(_ignored, signal => signal.Dispose());

    private static void AwaitEndOfInput()
    {
        using Stream input = Console.OpenStandardInput();
        while (input.ReadByte() >= 0)
        {
        }

        Environment.Exit(ParentGone);
    }

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    private static partial int ProcessControl(int option, nuint first, nuint second, nuint third, nuint fourth);
}
