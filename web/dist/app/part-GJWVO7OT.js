import{c as o,d as r,e as m,f as p}from"./part-MBVC5PGY.js";import"./part-G2DOYTGT.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
