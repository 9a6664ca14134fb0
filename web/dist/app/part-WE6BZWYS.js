import{c as o,d as r,e as m,f as p}from"./part-L25KXDXP.js";import"./part-3ZUBZ5Q3.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
