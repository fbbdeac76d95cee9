using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>What a column of a table means.</summary>
/// <param name="Index">Its position.</param>
/// <param name="Field">Its usual name.</param>
/// <param name="Unit">The unit that its heading gives to plain numbers; empty for none.</param>
/// <param name="Preference">The position of its heading among the field's headings.</param>
internal sealed record SheetColumn(int Index, string Field, string Unit, int Preference)
{
    // The first heading is the field's name. Headings are compared without case, spaces and punctuation.
    private static readonly string[][] Headings = Array.ConvertAll(
        [
            "username login name user client customer account clientname customername fullname "
                + "логин имяпользователя имя пользователь клиент "
                + "نامکاربری نام کاربر 用户名 用户 姓名 名称 email",
            "uuid",
            "expires expiresat expireson expire expiry expirydate expiredate expiration expirationdate "
                + "validuntil paiduntil until enddate duration "
                + "срок срокдействия истекает датаокончания действуетдо انقضا تاریخانقضا مدت 到期 到期时间 到期日期",
            "quota datalimit trafficlimit limit traffic data volume квота лимит лимиттрафика трафик حجم ترافیک 流量",
            "used usedtraffic usage использовано مصرف 已用流量",
            HoldWords.Headings,
            "holdseconds onholdseconds onholdexpireduration",
            "reset",
            "devices devicelimit maxdevices iplimit limitip устройства устройств دستگاه 设备数",
            "groups group группы группа گروه 分组",
            "note notes comment comments description remark заметка примечание комментарий یادداشت توضیحات 备注",
            "status state enabled enable active статус активен وضعیت 状态",
            "disabled blocked",
            "created createdat startdate",
            "lastseen lastseenat",
            "subscriptionurl",
            "nextresetat",
            "plan planname тариф طرح پلن 套餐",
            "termdays",
            "extrabytes",
            "leftbytes",
        ],
        (string names) => UserNames.Fold(names).Split(' ')
    );

    /// <summary>The meaning of a heading such as "Quota (GB)"; <c>null</c> if it is unknown.</summary>
    public static SheetColumn? Of(string heading, int index) => Match(heading, index) ?? Match(heading.Split('(', '[')[0], index);

    private static SheetColumn? Match(string heading, int index)
    {
        string key = string.Concat(TypedText.Normalize(heading).Where(sign => !char.IsPunctuation(sign) && !char.IsWhiteSpace(sign)));
        key = key switch
        {
            "days" or "months" => $"expires{key}",
            "gb" => "quotagb",
            _ => key,
        };
        return (
            from names in Headings
            from name in names.Index()
            where key.StartsWith(name.Item, StringComparison.Ordinal)
            let unit = key[name.Item.Length..] is ['i', 'n', _, ..] rest ? rest[2..] : key[name.Item.Length..]
            where unit.Length == 0 || (char.IsLetter(unit[0]) && IsUnit(names[0], unit))
            select new SheetColumn(index, names[0], unit, name.Index)
        ).FirstOrDefault();
    }

    private static bool IsUnit(string field, string unit) =>
        field switch
        {
            "quota" or "used" => ByteSize.Read($"1{unit}") is not null,
            "expires" or "onhold" or "reset" => TypedDuration.Read($"1{unit}") is not null,
            _ => false,
        };
}
