import{c as o,d as r,e as m,f as p}from"./part-P56UD5G7.js";import"./part-IKWB4ZXT.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
