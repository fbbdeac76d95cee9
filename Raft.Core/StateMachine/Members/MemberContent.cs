namespace Raft.Core.StateMachine.Members;

/// <summary>What a state would lose with a member. The values are part of the wire and disk formats.</summary>
internal enum MemberContent : byte
{
    /// <summary>Nothing, because the member has its default value everywhere.</summary>
    Default = 0,

    /// <summary>The member has the same value everywhere, and its default is unknown.</summary>
    Constant = 1,

    /// <summary>Values that commands have written.</summary>
    Data = 2,
}
