# Turns the figures of measure-peers.sh into goals.md and goals.svg. A bar reaches the line where its goal is met.
BEGIN {
  FS = "\t"
  print "| work | Isochrone | compared with | ratio | goal |\n|---|---|---|---|---|" >"goals.md"
}

$6 == "" {
  printf "| %s | %s%s | %s: %s%s | %.2f | |\n", $1, $2, $3, $4, $5, $3, $2 / $5 >"goals.md"
  next
}

{
  ratio = $2 / $5
  reached = $6 == ">=" ? ratio / $7 : $7 / ratio
  bold = reached < 1 ? "**" : ""
  printf "| %s | %s%s | %s: %s%s | %s%.2f%s | %s %s |\n", $1, $2, $3, $4, $5, $3, bold, ratio, bold, $6 == ">=" ? "at least" : "at most", $7 >"goals.md"

  y = 14 + 22 * ++goals
  width = 200 * (reached < 1.5 ? reached : 1.5)
  bars = bars sprintf("<text x=\"270\" y=\"%d\" text-anchor=\"end\">%s</text>", y + 12, $1)
  bars = bars sprintf("<rect x=\"280\" y=\"%d\" width=\"%.0f\" height=\"16\" fill=\"%s\"/>", y, width, reached < 1 ? "#d9822b" : "#2b7bb9")
  bars = bars sprintf("<text x=\"630\" y=\"%d\" text-anchor=\"end\">%.0f %%</text>\n", y + 12, 100 * reached)
}

END {
  height = 44 + 22 * goals
  printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"640\" height=\"%d\" font-family=\"sans-serif\" font-size=\"13\">\n", height >"goals.svg"
  printf "<title>How much of each goal is reached</title><rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>\n%s", bars >"goals.svg"
  printf "<path d=\"M480 28V%d\" stroke=\"black\"/><text x=\"480\" y=\"22\" text-anchor=\"middle\">goal</text></svg>\n", height - 4 >"goals.svg"
}
