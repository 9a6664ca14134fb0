import{c as o,d as r,e as m,f as p}from"./part-RRIDTCT6.js";import"./part-4YC2SM3S.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
