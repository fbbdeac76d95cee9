namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>The short English names of the countries in ISO 3166-1, and of Kosovo. The program runs without ICU, which has them.</summary>
internal static class EnglishCountryNames
{
    private const string Table = """
        ad Andorra; ae United Arab Emirates; af Afghanistan; ag Antigua and Barbuda; ai Anguilla; al Albania; am Armenia; ao Angola;
        aq Antarctica; ar Argentina; as American Samoa; at Austria; au Australia; aw Aruba; ax Åland Islands; az Azerbaijan;
        ba Bosnia and Herzegovina; bb Barbados; bd Bangladesh; be Belgium; bf Burkina Faso; bg Bulgaria; bh Bahrain; bi Burundi;
        bj Benin; bl St. Barthélemy; bm Bermuda; bn Brunei; bo Bolivia; bq Caribbean Netherlands; br Brazil; bs Bahamas; bt Bhutan;
        bv Bouvet Island; bw Botswana; by Belarus; bz Belize; ca Canada; cc Cocos Islands; cd DR Congo; cf Central African Republic;
        cg Congo; ch Switzerland; ci Côte d'Ivoire; ck Cook Islands; cl Chile; cm Cameroon; cn China; co Colombia; cr Costa Rica;
        cu Cuba; cv Cape Verde; cw Curaçao; cx Christmas Island; cy Cyprus; cz Czechia; de Germany; dj Djibouti; dk Denmark;
        dm Dominica; do Dominican Republic; dz Algeria; ec Ecuador; ee Estonia; eg Egypt; eh Western Sahara; er Eritrea; es Spain;
        et Ethiopia; fi Finland; fj Fiji; fk Falkland Islands; fm Micronesia; fo Faroe Islands; fr France; ga Gabon; gb United Kingdom;
        gd Grenada; ge Georgia; gf French Guiana; gg Guernsey; gh Ghana; gi Gibraltar; gl Greenland; gm Gambia; gn Guinea;
        gp Guadeloupe; gq Equatorial Guinea; gr Greece; gs South Georgia and South Sandwich Islands; gt Guatemala; gu Guam;
        gw Guinea-Bissau; gy Guyana; hk Hong Kong; hm Heard and McDonald Islands; hn Honduras; hr Croatia; ht Haiti; hu Hungary;
        id Indonesia; ie Ireland; il Israel; im Isle of Man; in India; io British Indian Ocean Territory; iq Iraq; ir Iran; is Iceland;
        it Italy; je Jersey; jm Jamaica; jo Jordan; jp Japan; ke Kenya; kg Kyrgyzstan; kh Cambodia; ki Kiribati; km Comoros;
        kn St. Kitts and Nevis; kp North Korea; kr South Korea; kw Kuwait; ky Cayman Islands; kz Kazakhstan; la Laos; lb Lebanon;
        lc St. Lucia; li Liechtenstein; lk Sri Lanka; lr Liberia; ls Lesotho; lt Lithuania; lu Luxembourg; lv Latvia; ly Libya;
        ma Morocco; mc Monaco; md Moldova; me Montenegro; mf St. Martin; mg Madagascar; mh Marshall Islands; mk North Macedonia;
        ml Mali; mm Myanmar; mn Mongolia; mo Macao; mp Northern Mariana Islands; mq Martinique; mr Mauritania; ms Montserrat; mt Malta;
        mu Mauritius; mv Maldives; mw Malawi; mx Mexico; my Malaysia; mz Mozambique; na Namibia; nc New Caledonia; ne Niger;
        nf Norfolk Island; ng Nigeria; ni Nicaragua; nl Netherlands; no Norway; np Nepal; nr Nauru; nu Niue; nz New Zealand; om Oman;
        pa Panama; pe Peru; pf French Polynesia; pg Papua New Guinea; ph Philippines; pk Pakistan; pl Poland;
        pm St. Pierre and Miquelon; pn Pitcairn Islands; pr Puerto Rico; ps Palestine; pt Portugal; pw Palau; py Paraguay; qa Qatar;
        re Réunion; ro Romania; rs Serbia; ru Russia; rw Rwanda; sa Saudi Arabia; sb Solomon Islands; sc Seychelles; sd Sudan;
        se Sweden; sg Singapore; sh St. Helena; si Slovenia; sj Svalbard and Jan Mayen; sk Slovakia; sl Sierra Leone; sm San Marino;
        sn Senegal; so Somalia; sr Suriname; ss South Sudan; st São Tomé and Príncipe; sv El Salvador; sx Sint Maarten; sy Syria;
        sz Eswatini; tc Turks and Caicos Islands; td Chad; tf French Southern Territories; tg Togo; th Thailand; tj Tajikistan;
        tk Tokelau; tl Timor-Leste; tm Turkmenistan; tn Tunisia; to Tonga; tr Türkiye; tt Trinidad and Tobago; tv Tuvalu; tw Taiwan;
        tz Tanzania; ua Ukraine; ug Uganda; um U.S. Outlying Islands; us United States; uy Uruguay; uz Uzbekistan; va Vatican City;
        vc St. Vincent and Grenadines; ve Venezuela; vg British Virgin Islands; vi U.S. Virgin Islands; vn Vietnam; vu Vanuatu;
        wf Wallis and Futuna; ws Samoa; xk Kosovo; ye Yemen; yt Mayotte; za South Africa; zm Zambia; zw Zimbabwe;
        """;

    /// <summary>The names by lower-case code. They may change, so no command handler reads them.</summary>
    public static IReadOnlyDictionary<string, string> ByCode { get; } =
        Table
            .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .ToDictionary(row => row[..2], row => row[3..]);
}
