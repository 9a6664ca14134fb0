import{c as o,d as r,e as m,f as p}from"./part-JKGZIFX2.js";import"./part-EXBL6LDN.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
