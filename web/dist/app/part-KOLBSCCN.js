import{c as o,d as r,e as m,f as p}from"./part-ZZFBT6ZT.js";import"./part-QACPOZ5P.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
