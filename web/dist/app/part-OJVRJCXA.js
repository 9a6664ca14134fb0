import{c as o,d as r,e as m,f as p}from"./part-3SRTDCK5.js";import"./part-JDCGW3RG.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
