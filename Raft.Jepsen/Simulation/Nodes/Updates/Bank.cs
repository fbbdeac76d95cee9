using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>A typed state machine that stores its accounts as <typeparamref name="TAccount"/> in a <typeparamref name="TState"/>.</summary>
internal sealed class Bank<TState, TAccount>(
    BankHost host,
    TState empty,
    Func<TState, string, TAccount, TState> set,
    Func<AccountView, TAccount> store,
    Func<TAccount, AccountView> view
) : JsonStateMachine<TState, Payment, TAccount>(empty), IBank
    where TState : class, IReadOnlyDictionary<string, TAccount>
{
    private readonly BankCode _code = host.Code;

    public override int Version { get; } = host.Version;

    public IEnumerable<KeyValuePair<string, AccountView>> Accounts => State.Select(pair => KeyValuePair.Create(pair.Key, view(pair.Value)));

    public long? ReadReply(ReadOnlyMemory<byte> reply) => reply.Span is [0, ..] ? null : view(Commands.Decode(reply)).Balance;

    protected override int VersionOf(Payment command) => 1;

    protected override (TState, TAccount) Apply(TState state, Payment command)
    {
        bool isFixed = _code == BankCode.GatedFix && ActiveVersion >= 2;
        host.History.Add(LogIndex, command, isFixed);
        AccountView payee = state.TryGetValue(command.To, out TAccount? known) ? view(known) : default;
        long amount = command.Amount + host.Miscount;
        if (command.From is { } from)
        {
            AccountView payer =
                known is not null || isFixed || _code == BankCode.ChangedResult
                    ? view(state[from])
                    : throw new KeyNotFoundException(command.To);
            state = set(state, from, store(payer with { Balance = payer.Balance - amount }));
            amount -= _code == BankCode.ChangedEffect ? 1 : 0;
        }

        state = set(state, command.To, store(new(payee.Balance + amount, payee.Credits + 1, command.Note ?? payee.Note)));
        return (state, state[command.From ?? command.To]);
    }
}
