namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>What a customer has paid for, by the rules of the manual. It shares no code with the product.</summary>
internal sealed record AccountModel(AccountModel.Offer Terms)
{
    /// <summary>The plan's name, if the account remembers one.</summary>
    public string? Plan { get; init; }

    /// <summary>The end of the time; 0 for never, and on hold.</summary>
    public long Expiry { get; init; }

    public long Hold { get; init; }

    public long Extra { get; init; }

    public long Used { get; init; }

    /// <summary>The next scheduled reset; 0 for none.</summary>
    public long Refill { get; init; }

    /// <summary>When a purchase or a reset last set the usage to zero.</summary>
    public long Restarted { get; init; }

    public long? Limit => Terms.Quota == 0 ? null : Terms.Quota + Extra;

    public long? Left => Limit is { } limit ? Math.Max(limit - Used, 0) : null;

    public static AccountModel Sell(string? plan, Offer offer, long now) =>
        new AccountModel(offer with { Quota = 0 }).Buy(plan, offer, now);

    public bool IsExpired(long now) => Expiry > 0 && Expiry <= now;

    /// <summary>The account after the scheduled resets up to a time.</summary>
    public AccountModel At(long now) =>
        Refill == 0 || Refill > now
            ? this
            : (this with { Used = 0, Extra = Hold > 0 ? Extra : 0, Refill = Terms.ResetAfter(Refill) }).At(now);

    public AccountModel Use(long bytes, long now)
    {
        AccountModel used = this with { Used = Used + bytes };
        long interval = Terms.ResetDays * TimeSpan.MillisecondsPerDay;
        return Hold == 0
            ? used
            : used with
            {
                Hold = 0,
                Expiry = now + Hold,
                Refill = interval == 0 ? Refill : now + ((long)Math.Ceiling((double)(Refill - now) / interval) * interval),
            };
    }

    public AccountModel Buy(string? plan, Offer offer, long now)
    {
        AccountModel renewed = StartPeriod(offer, now) with { Plan = plan };
        return offer.Time == 0 ? renewed with { Expiry = 0, Hold = 0 }
            : Hold > 0 || Expiry > now ? renewed.AddTime(offer.Time, now)
            : offer.IsOnHold ? renewed with { Expiry = 0, Hold = offer.Time }
            : renewed with { Expiry = now + offer.Time };
    }

    /// <summary>A renewal without a plan.</summary>
    public AccountModel Renew(long time, long now) => StartPeriod(Terms with { Time = time }, now).AddTime(time, now);

    public AccountModel AddTime(long time, long now) =>
        this with
        {
            Hold = Hold > 0 ? Hold + time : 0,
            Expiry = Expiry > 0 ? Math.Max(Expiry, now) + time : 0,
        };

    public AccountModel Reset(long now) => this with { Used = 0, Extra = 0, Refill = Terms.ResetAfter(now), Restarted = now };

    /// <summary>A shop bot's new data_limit.</summary>
    public AccountModel SetLimit(long limit) =>
        limit >= Limit ? this with { Terms = Terms with { Quota = limit - Extra } }
        : Limit is not null && limit >= Terms.Quota ? this with { Extra = limit - Terms.Quota }
        : this with { Terms = Terms with { Quota = limit }, Extra = 0 };

    private AccountModel StartPeriod(Offer offer, long now)
    {
        bool isEarly = !IsExpired(now) && Limit is not null;
        bool isSameSchedule = (offer.ResetDays, offer.IsMonthly) == (Terms.ResetDays, Terms.IsMonthly);
        return this with
        {
            Terms = offer,
            Used = 0,
            Restarted = now,
            Extra = isEarly && offer.Quota > 0 ? Left!.Value : 0,
            Refill = offer.ResetAfter(isEarly && isSameSchedule ? Refill : now),
        };
    }

    /// <summary>What a plan or a sale gives. A time or a quota of 0 is unlimited.</summary>
    internal sealed record Offer(long Time, long Quota, int ResetDays, bool IsMonthly, int Devices, string Group, bool IsOnHold)
    {
        public long ResetAfter(long time)
        {
            var date = DateTimeOffset.FromUnixTimeMilliseconds(time);
            return IsMonthly ? new DateTimeOffset(date.Year, date.Month, 1, 0, 0, 0, TimeSpan.Zero).AddMonths(1).ToUnixTimeMilliseconds()
                : ResetDays > 0 ? time + (ResetDays * TimeSpan.MillisecondsPerDay)
                : 0;
        }
    }
}
