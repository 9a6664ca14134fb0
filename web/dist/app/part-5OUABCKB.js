import{e as o,f as r,g as m}from"./part-LVWHQKYS.js";import"./part-B3AMS7JK.js";export{r as setNotifications,o as showNotification,m as useNotifications};
