namespace NexaLoak.Tests.Testing;

/// <summary>The bugs that can be planted in a <see cref="JobBoard"/>.</summary>
internal enum JobBoardBug
{
    None,
    ReadsDate,
    ReadsPreciseTime,
    ReadsInjectedClock,
    RandomReply,
    RandomHiddenState,
    StringHashOrder,
    InsertionOrder,
    CounterNotSaved,
    RestoreMerges,
    CaptureDoesNotCopy,
    Throws,
    WriteThrows,
    ChangesPayload,
    WrongReply,
}
