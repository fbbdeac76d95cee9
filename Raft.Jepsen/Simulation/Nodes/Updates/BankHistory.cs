using System.Collections.Immutable;

namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>The results that the committed commands must have, computed independently of any replica's state.</summary>
internal sealed class BankHistory
{
    private readonly List<(ulong Index, ImmutableDictionary<string, AccountView> Accounts, long? Reply)> _steps =
    [
        (0, ImmutableDictionary<string, AccountView>.Empty, null),
    ];

    public void Add(ulong index, Payment payment, bool opensAccounts)
    {
        (ulong last, ImmutableDictionary<string, AccountView> accounts, _) = _steps[^1];
        if (index <= last)
        {
            return;
        }

        if (payment.From is { } from)
        {
            if (!accounts.TryGetValue(from, out AccountView payer) || !(opensAccounts || accounts.ContainsKey(payment.To)))
            {
                _steps.Add((index, accounts, null));
                return;
            }

            accounts = accounts.SetItem(from, payer with { Balance = payer.Balance - payment.Amount });
        }

        (long balance, int credits, string? note) = accounts.GetValueOrDefault(payment.To);
        accounts = accounts.SetItem(payment.To, new(balance + payment.Amount, credits + 1, payment.Note ?? note));
        _steps.Add((index, accounts, accounts[payment.From ?? payment.To].Balance));
    }

    public bool HasState(ulong index, IBank bank) =>
        _steps.FindLast(step => step.Index <= index).Accounts.ToHashSet().SetEquals(bank.Accounts);

    public long? ReplyAt(ulong index) => _steps.FindLast(step => step.Index == index).Reply;
}
